using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Sandbox;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// Takes the monitors' place for keys, module options, enabled modules and the log. It has no connection to the cluster. Thread-safe.
/// </summary>
internal sealed partial class LocalSettings : ICommandSender, IAsyncDisposable
{
    private const string Keys = "key/";
    private const string Options = "option/";
    private const string Enabled = "enabled/";
    private const string Starts = "starts";

    private readonly LocalStore _store;
    private readonly StoreQueue _queue;
    private readonly LocalClusterLog _log;
    private readonly ManagerBackend _backend;
    private readonly ILogger _logger;
    private ImmutableArray<ModuleReport> _modules = [];

    public LocalSettings(LocalStore store, ManagerBackend backend, ILogger logger)
    {
        (_store, _backend, _logger) = (store, backend, logger);
        _queue = new StoreQueue(store, Publish);
        _log = new LocalClusterLog(backend);
    }

    /// <summary>Counts the starts. It takes the place of the manager map's epoch in the records of schedules.</summary>
    public uint Term { get; private set; }

    /// <summary>Gives the backend the stored values, and every change from now on. It must precede all commands.</summary>
    public void Load(SidecarOptions options)
    {
        _backend.ModulesReported += modules => _modules = modules;
        var isNew = !uint.TryParse(_store.Find(Starts), CultureInfo.InvariantCulture, out var starts);
        Term = starts + 1;
        var count = new StoreChange(Starts, Bytes(Term.ToString(CultureInfo.InvariantCulture)));
        if (isNew)
        {
            // A manager or another sidecar may run on this host.
            var findsPort = new StoreChange($"{Options}mgr/rest/find_port", Bytes("true"));
            _store.Write([.. options.InitialModules.Select(static module => new StoreChange(Enabled + module, [])), findsPort, count]);
        }
        else
        {
            // The sidecar must start on a full disk. No record can have this term before the term itself is stored.
            _store.WriteWhenPossible(count);
            _store.EraseOldValues();
        }

        _backend.Keys.Store.Replace(Snapshot(Keys, StoreKey.Root, Encoding.UTF8.GetString));
        _backend.Keys.Options.Replace(Snapshot(Options, "", Encoding.UTF8.GetString));
        PublishEnabled();
    }

    /// <summary>Whether a command concerns the sidecar's own settings. The options of ceph-mgr's modules stay in the cluster.</summary>
    public bool Owns(JsonObject command) => Text(command, "prefix") switch
    {
        "mgr module enable" or "mgr module disable" or "config-key ls" or "config-key list" => true,
        "config set" or "config rm" or "config get" =>
            HostCommands.IsAboutModules($"config get mgr {OptionName(command)}", module => Find(module) is not null),

        // Only modules can read and write the sidecar's keys. They are the keys that an operator can remove.
        var prefix when prefix.StartsWith("config-key ", StringComparison.Ordinal) =>
            HostCommands.IsAboutOwnState($"config-key rm {Text(command, "key")}/"),
        _ => false,
    };

    public void Log(ClusterLogEntry entry)
    {
        Logged(_logger, entry.Channel, entry.Level, entry.Message);
        _log.Write(entry);
    }

    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        try
        {
            return await ExecuteAsync(command, input, cancellationToken);
        }
        catch (CommandException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _log.DisposeAsync();
        await _queue.DisposeAsync();
    }

    [LoggerMessage(EventId = 3500, Level = LogLevel.Information, Message = "{Channel} [{Priority}] {Text}")]
    private static partial void Logged(ILogger logger, string channel, string priority, string text);

    private static string Text(JsonObject command, string name) => $"{command[name]}";

    private static string OptionName(JsonObject command) => $"{command["name"] ?? command["key"]}";

    private static bool IsForced(JsonObject command) => Text(command, "force") is "true" or "--force";

    private static byte[]? Bytes(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);

    private static CommandResult ToJson(KeySnapshot pairs, Func<string, JsonNode?> convert) =>
        CommandResult.Success(new JsonObject(pairs.Select(pair => KeyValuePair.Create(pair.Key, convert(pair.Value)))).ToJsonString());

    // As in the monitors, so that a dump of a package's pieces has only their keys and lengths.
    private static string Show(byte[] value) =>
        Utf8.IsValid(value) ? Encoding.UTF8.GetString(value) : $"<<< binary blob of length {value.Length} >>>";

    private Task<CommandResult> ExecuteAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var key = Text(command, "key");
        return Text(command, "prefix") switch
        {
            "config-key set" or "config-key put" => WriteAsync(Keys + key, Bytes(command["val"]?.ToString()) ?? input.ToArray()),
            "config-key rm" or "config-key del" => WriteAsync(Keys + key, null),
            "config set" => WriteAsync(Options + OptionKey(command), Bytes(Validate(command))),
            "config rm" => WriteAsync(Options + OptionKey(command), null),
            _ => _queue.UseAsync(() => ExecuteAlone(command, key), cancellationToken),
        };

        async Task<CommandResult> WriteAsync(string stored, byte[]? value)
        {
            await _queue.WriteAsync(new StoreChange(stored, value), cancellationToken);
            return CommandResult.Done;
        }
    }

    private CommandResult ExecuteAlone(JsonObject command, string key) => Text(command, "prefix") switch
    {
        "config-key get" or "config-key exists" when _store.Find(Keys + key) is null =>
            CommandResult.Failure(Errno.NotFound, $"key '{key}' does not exist"),
        "config-key get" => new CommandResult(0, _store.Find(Keys + key), ""),
        "config-key exists" => CommandResult.Done,
        "config-key dump" => ToJson(Snapshot(Keys, key, Show), static value => value),
        "config-key ls" or "config-key list" =>
            CommandResult.Success(new JsonArray([.. _store.KeysBelow(Keys).Select(static name => (JsonNode)name)]).ToJsonString()),
        "config get" when key.Length == 0 => ToJson(_backend.Options, static value => new JsonObject { ["value"] = value }),
        "config get" => GetOption(OptionKey(command)),
        "mgr module enable" => Enable(Text(command, "module"), IsForced(command)),
        "mgr module disable" => Disable(Text(command, "module")),
        var prefix => CommandResult.Failure(Errno.NotSupported, $"a sidecar does not support '{prefix}'"),
    };

    private static StoreKey OptionKey(JsonObject command) =>
        Text(command, "who") is "mgr" or $"mgr.{SidecarOptions.ManagerId}" && StoreKey.TryParse(OptionName(command), out var key)
            ? key
            : throw new CommandException(Errno.Invalid, "a sidecar stores only module options: config set mgr mgr/MODULE/OPTION VALUE");

    private KeySnapshot Snapshot(string section, string prefix, Func<byte[], string> decode) =>
        KeySnapshot.Of(_store.Below(section + prefix, (key, value) => KeyValuePair.Create(key[section.Length..], decode(value))));

    private ModuleReport? Find(string module) => _modules.FirstOrDefault(known => known.Name == module);

    private ModuleReport Require(string module) =>
        Find(module) ?? throw new CommandException(Errno.Invalid, $"the sidecar has no module '{module}'; see 'module ls'");

    /// <summary>Gives the backend the changes of a commit in their order, with one event for each run of keys or of options.</summary>
    private void Publish(IReadOnlyList<StoreChange> changes)
    {
        List<KeyValuePair<string, string?>> run = [];
        var target = _backend.Keys.Store;
        foreach (var (key, value) in changes)
        {
            var isOption = key.StartsWith(Options, StringComparison.Ordinal);
            var (section, keys) = isOption ? (Options, _backend.Keys.Options) : (Keys, _backend.Keys.Store);
            if (keys != target)
            {
                target.Apply(run);
                (run, target) = ([], keys);
            }

            if (isOption || key.StartsWith(Keys + StoreKey.Root, StringComparison.Ordinal))
            {
                run.Add(new(key[section.Length..], value is null ? null : Encoding.UTF8.GetString(value)));
            }
        }

        target.Apply(run);
    }

    private string Validate(JsonObject command)
    {
        var (key, value) = (OptionKey(command), Text(command, "value"));
        if (IsForced(command))
        {
            return value;
        }

        var module = Require(key.Owner);
        var mayBeOwn = module.AreOptionsUnknown || module.Options.Any(option => option.Name == key.Name);
        if (key.Name == OperatorSandbox.OptionName && OperatorSandbox.Parse(value).DescribeProblem(key.Owner, mayBeOwn) is { } problem)
        {
            throw new CommandException(Errno.Invalid, problem);
        }

        var table = new OptionTable(key.Owner, HostOptions.ListedFor(module));
        return table.Parse(key.Name.Split('/')[^1], value, out var error)?.Text ?? throw new CommandException(Errno.Invalid, error);
    }

    private CommandResult GetOption(StoreKey key)
    {
        var declared = HostOptions.ListedFor(Require(key.Owner)).FirstOrDefault(option => option.Name == key.Name);
        return _backend.Options.TryGetValue(key.ToString(), out var value) || declared is not null
            ? CommandResult.Success($"{value ?? declared?.Default?.ToString()}\n")
            : CommandResult.Failure(Errno.NotFound, $"module {key.Owner} has no option '{key.Name}'");
    }

    private CommandResult Enable(string module, bool isForced)
    {
        if (!isForced && Require(module) is { CanRun: false } report)
        {
            return CommandResult.Failure(Errno.NotFound, $"module '{module}' cannot run: {report.Reason}; --force enables it anyway");
        }

        _store.Write(new StoreChange(Enabled + module, []));
        return PublishEnabled();
    }

    private CommandResult Disable(string module)
    {
        if (_store.Find(Enabled + module) is null)
        {
            return CommandResult.FromStatus($"module '{Require(module).Name}' is already disabled");
        }

        _store.Write(new StoreChange(Enabled + module, null));
        return PublishEnabled();
    }

    private CommandResult PublishEnabled()
    {
        _backend.SetEnabledModules(_store.KeysBelow(Enabled).ToImmutableSortedSet(StringComparer.Ordinal));
        return CommandResult.Done;
    }
}
