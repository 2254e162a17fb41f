using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.SharedRunner;

/// <summary>The lines to and from the host. It takes stdin and stdout for itself: what native code prints goes to stderr.</summary>
internal sealed partial class ControlChannel : IDisposable
{
    private const int DuplicateForUs = 1030; // F_DUPFD_CLOEXEC

    private readonly StreamReader _orders = new(Take(0, FileAccess.Read));
    private readonly FileStream _news = Take(1, FileAccess.Write);

    public ControlChannel()
    {
        using var nothing = File.OpenHandle("/dev/null");
        _ = Duplicate((int)nothing.DangerousGetHandle(), 0);
        _ = Duplicate(2, 1);
    }

    /// <returns>Null when the host has gone.</returns>
    public JsonElement? Read() => _orders.ReadLine() is { } line ? JsonElement.Parse(line) : null;

    public void Notify(long id, Action<Utf8JsonWriter> write)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line))
        {
            json.WriteStartObject();
            json.WriteNumber("id", id);
            write(json);
            json.WriteEndObject();
        }

        line.Write("\n"u8);
        lock (_news)
        {
            _news.Write(line.WrittenSpan);
        }
    }

    public void Dispose()
    {
        _orders.Dispose();
        _news.Dispose();
    }

    private static FileStream Take(int file, FileAccess access) =>
        new(new SafeFileHandle(Control(file, DuplicateForUs, 3), ownsHandle: true), access, bufferSize: 0);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int file, int command, int lowest);

    [LibraryImport("libc", EntryPoint = "dup2")]
    private static partial int Duplicate(int file, int number);
}
