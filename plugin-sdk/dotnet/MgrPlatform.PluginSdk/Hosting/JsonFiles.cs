using System.Runtime.ExceptionServices;
using System.Text.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Parses a JSON file of any shape. The result consists of the file's bytes and an index of about the same size.</summary>
internal static class JsonFiles
{
    private const string HeapLimitSetting = "GCHeapHardLimit";

    /// <summary>While the index is resized, the text and two copies of the index are in memory.</summary>
    private const int PeakFactor = 3;

    private static readonly Lock LargeParse = new();

    /// <summary>0 if there is none.</summary>
    private static readonly Lazy<long> HeapLimit = new(static () => GC.GetConfigurationVariables()[HeapLimitSetting] as long? ?? 0);

    /// <returns>An element that stays valid for as long as it is referenced.</returns>
    public static async ValueTask<JsonElement> ReadAsync(string path, CancellationToken cancellationToken)
    {
        var text = await File.ReadAllBytesAsync(path, cancellationToken).ConfigureAwait(false);
        return text.Length < IdleMemory.LargeBytes
            ? Parse(text)
            : await Task.Run(() => Parse(text), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="ReadAsync"/>
    public static JsonElement Read(string path) => Parse(File.ReadAllBytes(path));

    private static JsonElement Parse(byte[] text)
    {
        if (text.Length < IdleMemory.LargeBytes)
        {
            return ParseInPlace(text);
        }

        IdleMemory.Watch(text);
        lock (LargeParse)
        {
            try
            {
                return ParseOnOwnThread(text);
            }
            catch (OutOfMemoryException) when (IdleMemory.IsRunnerProcess && (long)text.Length * PeakFactor < HeapLimit.Value)
            {
                return ParseWithHigherHeapLimit(text);
            }
        }
    }

#pragma warning disable CA2026 // JsonElement.Parse would copy the text and the index, and so need twice the memory.
    private static JsonElement ParseInPlace(byte[] text) => JsonDocument.Parse(text).RootElement;
#pragma warning restore CA2026

    /// <summary>
    /// The parser rounds its buffers up to a power of two. The unused part counts against the heap limit, although it takes no memory.
    /// Without this, a text of about 256 MiB would fail under the default limit, while a larger one would not.
    /// </summary>
    private static JsonElement ParseWithHigherHeapLimit(byte[] text)
    {
        IdleMemory.Collect();
        SetHeapLimit(HeapLimit.Value + text.Length);
        try
        {
            return ParseOnOwnThread(text);
        }
        finally
        {
            IdleMemory.Collect();
            SetHeapLimit(HeapLimit.Value);
        }
    }

    private static void SetHeapLimit(long bytes)
    {
        AppContext.SetData(HeapLimitSetting, (ulong)bytes);
        try
        {
            GC.RefreshMemoryLimit();
        }
        catch (InvalidOperationException)
        {
            // The heap is larger than that. The host still enforces the module's limit on the process.
        }
    }

    /// <summary>The parser returns the buffers that it has outgrown to a pool, which keeps them until the thread exits.</summary>
    private static JsonElement ParseOnOwnThread(byte[] text)
    {
        JsonElement root = default;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                root = ParseInPlace(text);
            }
            catch (Exception error)
            {
                failure = ExceptionDispatchInfo.Capture(error);
            }
        }) { IsBackground = true };
        thread.Start();
        thread.Join();
        failure?.Throw();
        return root;
    }
}
