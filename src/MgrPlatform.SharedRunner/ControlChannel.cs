using System.Buffers;
using System.Text.Json;
using MgrPlatform.Linux;

namespace MgrPlatform.SharedRunner;

/// <summary>The lines to and from the host. It takes stdin and stdout for itself: what native code prints goes to stderr.</summary>
internal sealed class ControlChannel : IDisposable
{
    private readonly StreamReader _orders = new(Take(0, FileAccess.Read));
    private readonly FileStream _news = Take(1, FileAccess.Write);

    public ControlChannel()
    {
        using var nothing = File.OpenHandle("/dev/null");
        CurrentProcess.Redirect(0, to: (int)nothing.DangerousGetHandle());
        CurrentProcess.Redirect(1, to: 2);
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
        new(CurrentProcess.DuplicateDescriptor(file), access, bufferSize: 0);
}
