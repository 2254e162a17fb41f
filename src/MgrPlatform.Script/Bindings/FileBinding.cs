using Jint;
using Jint.Native;

namespace MgrPlatform.Script.Bindings;

/// <summary>Whole files and folders, by absolute paths.</summary>
internal static class FileBinding
{
    public static void AddTo(NativeModule native)
    {
        native.Function("stat", args => new FileInfo(args[0].ToString()) is var file && Path.Exists(file.FullName)
            ? native.List(file.Exists, file.Exists ? file.Length : 0, (file.LastWriteTimeUtc - DateTime.UnixEpoch).TotalMilliseconds)
            : JsValue.Null);
        native.Function("read", args => native.Buffer(File.ReadAllBytes(args[0].ToString())));
        native.Function("list", args => native.List(
            Directory.GetFileSystemEntries(args[0].ToString(), "*", args[1].AsBoolean() ? SearchOption.AllDirectories : default)
                .Order(StringComparer.Ordinal).Select(static path => (JsValue)path)));
        native.Action("write", static args =>
        {
            var mode = args[2].ToString() switch { [_, 'x', ..] => FileMode.CreateNew, ['a', ..] => FileMode.Append, _ => FileMode.Create };
            using var file = new FileStream(args[0].ToString(), new FileStreamOptions
            {
                Mode = mode, Access = FileAccess.Write, Share = FileShare.ReadWrite, UnixCreateMode = (UnixFileMode)args[3].AsNumber(),
            });
            file.Write(NativeModule.Bytes(args[1]));
        });
        native.Action("mkdir", static args => Directory.CreateDirectory(args[0].ToString(), (UnixFileMode)args[1].AsNumber()));
        native.Action("remove", static args => Remove(args[0].ToString(), args[1].AsBoolean()));
        native.Action("rename", static args => Rename(args[0].ToString(), args[1].ToString()));
    }

    private static void Remove(string path, bool isRecursive)
    {
        if (isRecursive && Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }

        File.Delete(path);
    }

    private static void Rename(string from, string to)
    {
        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            File.Move(from, to, overwrite: true);
        }
    }
}
