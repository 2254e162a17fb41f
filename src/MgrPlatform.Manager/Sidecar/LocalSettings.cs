using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// Takes the monitors' place for keys, module options, enabled modules and the log. It has no connection to the cluster. Thread-safe.
/// </summary>
internal sealed partial class LocalSettings(LocalStore store, ManagerBackend backend, ILogger logger) : ICommandSender
{
    private const string Keys = "key/";
    private const string Options = "option/";
    private const string Enabled = "enabled/";
    private const string Starts = "starts";

    private readonly TaskFactory _writer = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private ImmutableArray<ModuleReport> _modules = [];

    /// <summary>Counts the starts. It takes the place of the manager map's epoch in the records of schedules.</summary>
    public uint Term { get; private set; }

    /// <summary>Gives the backend the stored values, and every change from now on.</summary>
    public void Load(SidecarOptions options)
    {
        backend.ModulesReported += modules => _modules = modules;
        if (!uint.TryParse(store.Find(Starts), CultureInfo.InvariantCulture, out var starts))
        {
            options.InitialModules.ForEach(module => store.Set(Enabled + module, []));
            store.Set($"{Options}mgr/rest/find_port", Bytes("true")); // A manager or another sidecar may run on this host.
        }

        Term = starts + 1;
        store.Set(Starts, Bytes(Term.ToString(CultureInfo.InvariantCulture)));
        backend.Keys.Store.Replace(Snapshot(Keys, StoreKey.Root));
        backend.Keys.Options.Replace(Snapshot(Options, ""));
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

    public void Log(ClusterLogEntry entry) => Logged(logger, entry.Channel, entry.Level, entry.Message);

    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        try
        {
            return await _writer.StartNew(() => Execute(command, input), cancellationToken);
        }
        catch (CommandException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
    }

    [LoggerMessage(EventId = 3500, Level = LogLevel.Information, Message = "{Channel} [{Priority}] {Text}")]
    private static partial void Logged(ILogger logger, string channel, string priority, string text);

    private static string Text(JsonObject command, string name) => $"{command[name]}";

    private static string OptionName(JsonObject command) => $"{command["name"] ?? command["key"]}";

    private static bool IsForced(JsonObject command) => Text(command, "force") is "true" or "--force";

    private static byte[]? Bytes(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);

    private static CommandResult ToJson(KeySnapshot pairs, Func<string, JsonNode?> convert) =>
        CommandResult.Success(new JsonObject(pairs.Select(pair => KeyValuePair.Create(pair.Key, convert(pair.Value)))).ToJsonString());

    private CommandResult Execute(JsonObject command, ReadOnlyMemory<byte> input)
    {
        var key = Text(command, "key");
        return Text(command, "prefix") switch
        {
            "config-key set" or "config-key put" => SetKey(key, Bytes(command["val"]?.ToString()) ?? input.ToArray()),
            "config-key rm" or "config-key del" => SetKey(key, null),
            "config-key get" or "config-key exists" when store.Find(Keys + key) is null =>
                CommandResult.Failure(Errno.NotFound, $"key '{key}' does not exist"),
            "config-key get" => new CommandResult(0, store.Find(Keys + key), ""),
            "config-key exists" => CommandResult.Done,
            "config-key dump" => ToJson(Snapshot(Keys, key), static value => value),
            "config-key ls" or "config-key list" =>
                CommandResult.Success(new JsonArray([.. store.Below(Keys).Select(static entry => (JsonNode)entry.Key)]).ToJsonString()),
            "config set" => SetOption(OptionKey(command), Validate(command)),
            "config rm" => SetOption(OptionKey(command), null),
            "config get" when key.Length == 0 => ToJson(backend.Options, static value => new JsonObject { ["value"] = value }),
            "config get" => GetOption(OptionKey(command)),
            "mgr module enable" => Enable(Text(command, "module"), IsForced(command)),
            "mgr module disable" => Disable(Text(command, "module")),
            var prefix => CommandResult.Failure(Errno.NotSupported, $"a sidecar does not support '{prefix}'"),
        };
    }

    private static StoreKey OptionKey(JsonObject command) =>
        Text(command, "who") is "mgr" or $"mgr.{SidecarOptions.ManagerId}" && StoreKey.TryParse(OptionName(command), out var key)
            ? key
            : throw new CommandException(Errno.Invalid, "a sidecar stores only module options: config set mgr mgr/MODULE/OPTION VALUE");

    private KeySnapshot Snapshot(string section, string prefix) => KeySnapshot.Of(
        store.Below(section + prefix).Select(entry => KeyValuePair.Create(prefix + entry.Key, Encoding.UTF8.GetString(entry.Value))));

    private ModuleReport? Find(string module) => _modules.FirstOrDefault(known => known.Name == module);

    private ModuleReport Require(string module) =>
        Find(module) ?? throw new CommandException(Errno.Invalid, $"the sidecar has no module '{module}'; see 'module ls'");

    private CommandResult SetKey(string key, byte[]? value)
    {
        store.Set(Keys + key, value);
        if (key.StartsWith(StoreKey.Root, StringComparison.Ordinal))
        {
            backend.Keys.Store.Apply([new(key, value is null ? null : Encoding.UTF8.GetString(value))]);
        }

        return CommandResult.Done;
    }

    private string Validate(JsonObject command)
    {
        var (key, value) = (OptionKey(command), Text(command, "value"));
        if (IsForced(command))
        {
            return value;
        }

        var table = new OptionTable(key.Owner, Require(key.Owner).Options);
        return table.Parse(key.Name.Split('/')[^1], value, out var error)?.Text ?? throw new CommandException(Errno.Invalid, error);
    }

    private CommandResult GetOption(StoreKey key)
    {
        var declared = Require(key.Owner).Options.FirstOrDefault(option => option.Name == key.Name);
        return backend.Options.TryGetValue(key.ToString(), out var value) || declared is not null
            ? CommandResult.Success($"{value ?? declared?.Default?.ToString()}\n")
            : CommandResult.Failure(Errno.NotFound, $"module {key.Owner} has no option '{key.Name}'");
    }

    private CommandResult SetOption(StoreKey key, string? value)
    {
        store.Set(Options + key, Bytes(value));
        backend.Keys.Options.Apply([new(key.ToString(), value)]);
        return CommandResult.Done;
    }

    private CommandResult Enable(string module, bool isForced)
    {
        if (!isForced && Require(module) is { CanRun: false } report)
        {
            return CommandResult.Failure(Errno.NotFound, $"module '{module}' cannot run: {report.Reason}; --force enables it anyway");
        }

        store.Set(Enabled + module, []);
        return PublishEnabled();
    }

    private CommandResult Disable(string module)
    {
        if (store.Find(Enabled + module) is null)
        {
            return CommandResult.FromStatus($"module '{Require(module).Name}' is already disabled");
        }

        store.Set(Enabled + module, null);
        return PublishEnabled();
    }

    private CommandResult PublishEnabled()
    {
        backend.SetEnabledModules(store.Below(Enabled).Select(static entry => entry.Key).ToImmutableSortedSet(StringComparer.Ordinal));
        return CommandResult.Done;
    }
}
