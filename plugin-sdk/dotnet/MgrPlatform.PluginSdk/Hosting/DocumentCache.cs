using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The last version read of each document, so that an unchanged one costs a short question and no parsing.</summary>
internal sealed class DocumentCache(IHostChannel channel)
{
    private const int MaxDocuments = 64; // More names than Ceph has documents; "device <id>" would otherwise be unbounded.

    private readonly ConcurrentDictionary<string, ModuleDocument> _held = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<ModuleDocument, object> _converted = [];

    public T Convert<T>(ModuleDocument document)
        where T : class, IClusterDocument =>
        _converted.GetValue(document, static version => ClusterDocument.Read<T>(version.Root)) as T
            ?? ClusterDocument.Read<T>(document.Root);

    public async ValueTask<ModuleDocument?> GetAsync(string method, string key, JsonObject parameters, CancellationToken cancellationToken)
    {
        var held = _held.GetValueOrDefault(key);
        if (held is not null)
        {
            parameters["have"] = held.Version;
        }

        var reply = await channel.CallAsync(method, parameters, cancellationToken).ConfigureAwait(false);
        if (held is not null && Replies.Member(reply, "unchanged") is { ValueKind: JsonValueKind.True })
        {
            return held;
        }

        if (await ReadAsync(reply, cancellationToken).ConfigureAwait(false) is not { } root)
        {
            _held.TryRemove(key, out _);
            return null;
        }

        var document = new ModuleDocument(key, Replies.Integer(reply, "version"), root);
        if (_held.Count >= MaxDocuments && !_held.ContainsKey(key))
        {
            _held.Clear();
        }

        // Two readers may have asked at once, and the older answer may be the last to be parsed.
        return _held.AddOrUpdate(
            key,
            static (_, added) => added,
            static (_, current, added) => current.Version > added.Version ? current : added,
            document);
    }

    public static async ValueTask<JsonElement?> ReadAsync(JsonElement reply, CancellationToken cancellationToken)
    {
        if (Replies.Text(reply, "path") is not { } path)
        {
            return Replies.Member(reply, "value");
        }

        var bytes = await File.ReadAllBytesAsync(path, cancellationToken).ConfigureAwait(false);
        return JsonDocument.Parse(bytes).RootElement;
    }
}
