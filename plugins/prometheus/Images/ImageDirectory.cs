using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace MgrPlatform.Plugins.Prometheus.Images;

/// <summary>Lists RBD images through librados and librbd, to map the image IDs that OSDs report to names. Its calls block.</summary>
internal sealed partial class ImageDirectory : IDisposable
{
    private const string Rados = "librados.so.2";
    private const string Rbd = "librbd.so.1";
    private const int TooSmall = -34;

    private nint _cluster;

    /// <param name="login">The result of <c>get_rados</c>.</param>
    /// <exception cref="IOException">The cluster cannot be reached.</exception>
    public void Connect(JsonElement login)
    {
        Check(rados_create2(out _cluster, login.Text("cluster"), login.Text("name"), 0));
        Check(login.Text("conf").Length > 0 ? rados_conf_read_file(_cluster, login.Text("conf")) : 0);
        foreach (var (name, value) in login.At("options").Members().Select(static option => (option.Name, $"{option.Value}")).Concat(
            [("admin_socket", ""), ("log_file", ""), ("client_mount_timeout", "30"), ("rados_osd_op_timeout", "30")]))
        {
            Check(rados_conf_set(_cluster, name, value));
        }

        Check(rados_connect(_cluster));
    }

    /// <exception cref="IOException">The pool cannot be read.</exception>
    public List<(string Namespace, string Id, string Name)> List(long pool)
    {
        Check(rados_ioctx_create2(_cluster, pool, out var context));
        try
        {
            return [.. Namespaces(context).Prepend("").SelectMany(space => Images(context, space))];
        }
        finally
        {
            rados_ioctx_destroy(context);
        }
    }

    public void Dispose()
    {
        if (_cluster != 0)
        {
            rados_shutdown(_cluster);
        }
    }

    private static string[] Namespaces(nint context)
    {
        nuint size = 1024;
        while (true)
        {
            var names = new byte[size];
            if (rbd_namespace_list(context, names, ref size) is not TooSmall and var result)
            {
                Check(result);
                return Encoding.UTF8.GetString(names).Split('\0', StringSplitOptions.RemoveEmptyEntries);
            }
        }
    }

    private static List<(string, string, string)> Images(nint context, string space)
    {
        rados_ioctx_set_namespace(context, space);
        nuint count = 1024;
        while (true)
        {
            var texts = new nint[2 * count];
            if (rbd_list2(context, texts, ref count) is not TooSmall and var result)
            {
                Check(result);
                var images = texts.Take(2 * (int)count).Select(static text => Marshal.PtrToStringUTF8(text) ?? "").Chunk(2)
                    .Select(image => (space, image[0], image[1])).ToList();
                rbd_image_spec_list_cleanup(texts, count);
                return images;
            }
        }
    }

    private static void Check(int result)
    {
        if (result < 0)
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(-result));
        }
    }

    [LibraryImport(Rados, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rados_create2(out nint cluster, string clusterName, string name, ulong flags);

    [LibraryImport(Rados, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rados_conf_read_file(nint cluster, string path);

    [LibraryImport(Rados, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rados_conf_set(nint cluster, string option, string value);

    [LibraryImport(Rados)]
    private static partial int rados_connect(nint cluster);

    [LibraryImport(Rados)]
    private static partial void rados_shutdown(nint cluster);

    [LibraryImport(Rados)]
    private static partial int rados_ioctx_create2(nint cluster, long pool, out nint context);

    [LibraryImport(Rados, StringMarshalling = StringMarshalling.Utf8)]
    private static partial void rados_ioctx_set_namespace(nint context, string space);

    [LibraryImport(Rados)]
    private static partial void rados_ioctx_destroy(nint context);

    [LibraryImport(Rbd)]
    private static partial int rbd_namespace_list(nint context, Span<byte> names, ref nuint size);

    [LibraryImport(Rbd)]
    private static partial int rbd_list2(nint context, Span<nint> idsAndNames, ref nuint count);

    [LibraryImport(Rbd)]
    private static partial void rbd_image_spec_list_cleanup(Span<nint> idsAndNames, nuint count);
}
