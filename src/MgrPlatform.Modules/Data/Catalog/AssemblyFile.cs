using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Reads the metadata of a module's assembly. None of its code is loaded.</summary>
internal static class AssemblyFile
{
    /// <summary>The three numbers of the SDK that it was built with. .NET does not load it with an earlier SDK.</summary>
    /// <inheritdoc cref="Read" path="/returns"/>
    public static Version? FindSdk(string path) => Read(path, static reader => reader.AssemblyReferences
        .Select(reader.GetAssemblyReference)
        .Where(reference => reader.StringComparer.Equals(reference.Name, "MgrPlatform.PluginSdk"))
        .Select(static reference => new Version(reference.Version.Major, reference.Version.Minor, reference.Version.Build))
        .FirstOrDefault());

    /// <returns>Null if the file is missing or is no assembly. Loading the module reports that.</returns>
    public static T? Read<T>(string path, Func<MetadataReader, T?> inspect)
        where T : class
    {
        try
        {
            // A pipe has no length, and opening it would block.
            var file = new FileInfo(path);
            if ((file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is not FileInfo { Length: > 0 })
            {
                return null;
            }

            // Read and not mapped, because a mapped file that a build truncates would crash the process.
            using var stream = file.OpenRead();
            var headers = new PEHeaders(stream);
            var metadata = new byte[headers.MetadataSize];
            stream.Position = headers.MetadataStartOffset;
            stream.ReadExactly(metadata);
            using var provider = MetadataReaderProvider.FromMetadataImage([.. metadata]);
            return inspect(provider.GetMetadataReader());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BadImageFormatException
            or ArgumentException or OverflowException or InvalidOperationException)
        {
            return null;
        }
    }
}
