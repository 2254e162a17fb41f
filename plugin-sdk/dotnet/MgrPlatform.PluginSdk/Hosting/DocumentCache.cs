using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The last version read of each document, so that an unchanged one costs a short question and no parsing.</summary>
/// <remarks>No local variable refers to a cached document during a wait, which would keep it while its successor is parsed.</remarks>
internal sealed class DocumentCache(IHostChannel channel, TimeProvider time)
{
    private const int MaxDocuments = 64; // More names than Ceph has documents; "device <id>" would otherwise be unbounded.
    private const int MaxAttempts = 4;

    /// <summary>Time for another reader to finish with the previous version, if the heap has no room for both.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, DocumentSlot> _slots = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<ModuleDocument, object> _converted = [];

    public T Convert<T>(ModuleDocument document)
        where T : class, IClusterDocument =>
        _converted.GetValue(document, static version => ClusterDocument.Read<T>(version.Root)) as T
            ?? ClusterDocument.Read<T>(document.Root);

    public async ValueTask<ModuleDocument?> GetAsync(string method, string key, JsonObject parameters, CancellationToken cancellationToken)
    {
        var slot = SlotOf(key);
        var known = slot.Version;
        var reply = await AskAsync(method, parameters, known, cancellationToken).ConfigureAwait(false);
        if (known is not null && Replies.Member(reply, "unchanged") is { ValueKind: JsonValueKind.True })
        {
            if (slot.Find(known.Value, known) is { } unchanged)
            {
                return unchanged;
            }

            // It was released meanwhile.
            reply = await AskAsync(method, parameters, known: null, cancellationToken).ConfigureAwait(false);
        }

        if (Replies.Text(reply, "path") is null)
        {
            return await LoadAsync(slot, key, known, reply, cancellationToken).ConfigureAwait(false);
        }

        await slot.Turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    return await LoadAsync(slot, key, known, reply, cancellationToken).ConfigureAwait(false);
                }
                catch (FileNotFoundException) when (attempt < MaxAttempts)
                {
                    // The host has removed the file while this reader waited for its turn.
                    reply = await AskAsync(method, parameters, known: null, cancellationToken).ConfigureAwait(false);
                }
                catch (OutOfMemoryException) when (attempt < MaxAttempts && slot.HasKeptLargeDocument)
                {
                    await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
                    IdleMemory.Collect();
                }
            }
        }
        finally
        {
            slot.Turn.Release();
        }
    }

    private static async ValueTask<JsonElement?> ReadAsync(JsonElement reply, CancellationToken cancellationToken) =>
        Replies.Text(reply, "path") is { } path
            ? await JsonFiles.ReadAsync(path, cancellationToken).ConfigureAwait(false)
            : Replies.Member(reply, "value");

    private static async ValueTask<ModuleDocument?> LoadAsync(
        DocumentSlot slot, string key, long? known, JsonElement reply, CancellationToken cancellationToken)
    {
        var version = Replies.Integer(reply, "version");
        if (version > 0 && slot.Find(version, known) is { } shared)
        {
            return shared;
        }

        var isLarge = Replies.Integer(reply, "size") >= IdleMemory.LargeBytes;
        if (isLarge)
        {
            slot.Release();
        }

        if (await ReadAsync(reply, cancellationToken).ConfigureAwait(false) is not { } root)
        {
            slot.Release();
            return null;
        }

        return slot.Keep(new ModuleDocument(key, version, root), isLarge);
    }

    private ValueTask<JsonElement> AskAsync(string method, JsonObject parameters, long? known, CancellationToken cancellationToken)
    {
        var question = parameters.DeepClone().AsObject(); // The channel takes ownership of it.
        if (known is { } version)
        {
            question["have"] = version;
        }

        return channel.CallAsync(method, question, cancellationToken);
    }

    private DocumentSlot SlotOf(string key)
    {
        if (!_slots.ContainsKey(key) && _slots.Count >= MaxDocuments)
        {
            foreach (var (name, slot) in _slots)
            {
                // A large document stays, so that it is not parsed again next to this copy. Its timer releases it.
                if (!slot.IsLarge && slot.Turn.CurrentCount > 0)
                {
                    _slots.TryRemove(name, out _);
                }
            }
        }

        return _slots.GetOrAdd(key, static (_, clock) => new DocumentSlot(clock), time);
    }
}
