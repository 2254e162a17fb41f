using System.Text;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Config;

/// <summary>
/// The configuration database. The options are stored in the config-key store under <c>config/</c>, and their changes under
/// <c>config-history/</c>. Each version of this service is one set of changes.
/// </summary>
public sealed class ConfigService(MonitorContext monitor) : PaxosService(monitor, "config")
{
    private const string HistoryPrefix = "config-history/";

    /// <summary>The net change of each option in the next version, by <see cref="ConfigChange.Key"/>.</summary>
    private readonly SortedDictionary<string, ConfigChange> _pending = new(StringComparer.Ordinal);
    private List<ConfigEntry> _entries = [];
    private uint _maskedAtEpoch;
    private string _pendingAuthor = "";

    public override IReadOnlyList<MonitorCommand> Commands => [.. ConfigCommands.Of(this), .. ConfigShowCommands.Of(this)];

    /// <summary>The committed entries, sorted by section (global, daemon types, daemons), and then by name.</summary>
    public IReadOnlyList<ConfigEntry> Entries => _entries;

    internal MonitorContext Context => Monitor;

    private OsdMapService? Osds => Monitor.Services.OfType<OsdMapService>().FirstOrDefault();

    private KvService Kv => Monitor.Service<KvService>();

    public override bool Offers(string subscription) => subscription == "config";

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        var options = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, entry) in Resolve(session.Name, session.HostName))
        {
            options[name] = entry.Value;
        }

        // The first update is always sent, even if it is empty, because every client waits for it. Later ones are sent only if they
        // differ.
        if (subscription.Sent is OrderedDictionary<string, string> sent && sent.SequenceEqual(options))
        {
            return;
        }

        subscription.Sent = options;
        Monitor.Deliver(session, subscription, new MConfig(options), LastCommitted);
    }

    /// <param name="hostName">The host name that the daemon reports. A mask may match that as well as the host in the CRUSH tree.</param>
    public SortedDictionary<string, ConfigEntry> Resolve(EntityName entity, string hostName = "") =>
        ConfigEntry.Resolve(_entries, entity, Osds?.Map.Client.Crush, hostName);

    /// <summary>Reevaluates masks after each OSD map epoch, because an OSD's location or device class may have changed.</summary>
    public override void Tick()
    {
        if (Osds?.Map.Epoch is { } epoch && epoch != _maskedAtEpoch && Monitor.IsReadable)
        {
            _maskedAtEpoch = epoch;
            if (_entries.Any(static entry => entry.Mask.Length > 0))
            {
                Monitor.UpdateSubscribers(this);
            }
        }
    }

    /// <summary>Returns the committed entry, or null if the option is not set.</summary>
    public ConfigEntry? Find(string section, string mask, string name) =>
        _entries.FirstOrDefault(entry => entry.Section == section && entry.Mask == mask && entry.Name == name);

    /// <summary>Returns an option's value as it will be after the pending changes are committed, or null if it will not be set.</summary>
    internal string? FindPending(string who, string name)
    {
        var (section, mask) = ConfigEntry.SplitWho(who);
        return _pending.TryGetValue($"{who}/{name}", out var change) ? change.After : Find(section, mask, name)?.Value;
    }

    /// <summary>Reads the changes of the last <paramref name="count"/> versions from the store, newest first.</summary>
    internal IEnumerable<(ulong Version, UTime Stamp, string Who, IReadOnlyList<ConfigChange> Changes)> History(int count)
    {
        for (var version = LastCommitted; version > 0 && count > 0; version--, count--)
        {
            if (ReadHistory(version) is { } known)
            {
                yield return known;
            }
        }
    }

    internal void Set(string who, string name, string? value, string author)
    {
        var (section, mask) = ConfigEntry.SplitWho(who);
        var key = $"{who}/{name}";
        var before = Find(section, mask, name)?.Value;
        _pending[key] = new ConfigChange(key, before, value);
        _pendingAuthor = author;
        if (value is null)
        {
            Kv.Remove(new ConfigEntry(section, mask, name, "").Key);
        }
        else
        {
            Kv.Set(new ConfigEntry(section, mask, name, value).Key, Encoding.UTF8.GetBytes(value));
        }

        Propose();
    }

    /// <summary>Whether both this service and the config-key service, which stores the values, are writeable.</summary>
    internal bool CanChange => IsWriteable && Kv.IsWriteable;

    internal bool HasPendingChanges => _pending.Count > 0;

    protected override void UpdateFromStore()
    {
        _entries =
        [
            .. Kv.Entries("config/").Select(static entry => ConfigEntry.FromStore(entry.Key, Encoding.UTF8.GetString(entry.Value!)))
                .OfType<ConfigEntry>()
                .OrderBy(static entry => entry.Rank).ThenBy(static entry => entry.Section, StringComparer.Ordinal)
                .ThenBy(static entry => entry.Name, StringComparer.Ordinal).ThenBy(static entry => entry.Mask, StringComparer.Ordinal),
        ];
    }

    protected override void PostRefresh()
    {
        var own = Resolve(new EntityName(EntityType.Monitor, Monitor.Name), Monitor.Config.Get(MonitorKeys.Host));
        var texts = own.Select(static option => KeyValuePair.Create(option.Key, option.Value.Value));
        Monitor.Configure(Monitor.Config.With(ConfigLevel.Monitor, texts));
        Monitor.UpdateSubscribers(this);
    }

    protected override void CreatePending()
    {
        _pending.Clear();
        _pendingAuthor = "";
    }

    protected override void EncodePending(MonitorTransaction transaction)
    {
        var version = LastCommitted + 1;
        var prefix = $"{HistoryPrefix}{MonitorTransaction.Version(version)}/";
        var writer = new WireWriter();
        writer.Write(_pending.Count == 0 ? UTime.Zero : Monitor.Now);
        writer.WriteString(_pendingAuthor);
        transaction.Put(KvService.ValuesPrefix, prefix, writer.ToArray());
        foreach (var change in _pending.Values)
        {
            if (change.Before is { } before)
            {
                transaction.Put(KvService.ValuesPrefix, $"{prefix}-{change.Key}", Encoding.UTF8.GetBytes(before));
            }

            if (change.After is { } after)
            {
                transaction.Put(KvService.ValuesPrefix, $"{prefix}+{change.Key}", Encoding.UTF8.GetBytes(after));
            }
        }

        PutLastCommitted(transaction);
    }

    private (ulong Version, UTime Stamp, string Who, IReadOnlyList<ConfigChange> Changes)? ReadHistory(ulong version)
    {
        var prefix = $"{HistoryPrefix}{MonitorTransaction.Version(version)}/";
        if (Kv.Find(prefix) is not { } head)
        {
            return null;
        }

        var (stamp, who) = StoreReading.Decode(KvService.ValuesPrefix, prefix, head, static (ref r) => (r.Read<UTime>(), r.ReadString()));
        var changes = new SortedDictionary<string, ConfigChange>(StringComparer.Ordinal);
        foreach (var (key, value) in Kv.Entries(prefix).Where(entry => entry.Key.Length > prefix.Length))
        {
            var name = key[(prefix.Length + 1)..];
            var text = Encoding.UTF8.GetString(value!);
            var known = changes.GetValueOrDefault(name, new ConfigChange(name, null, null));
            changes[name] = key[prefix.Length] == '-' ? known with { Before = text } : known with { After = text };
        }

        return (version, stamp, who, [.. changes.Values]);
    }
}
