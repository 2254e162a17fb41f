using MgrPlatform.Cli.Daemons;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>
/// The command line of one of Ceph's daemons. Any name is an option, for later releases have more than we know; the value of one that we
/// know is checked.
/// </summary>
internal sealed class DaemonArguments
{
    private const string DefaultPrefix = "default_";
    private const string NotPrefix = "no_";

    private static readonly Dictionary<string, string> Letters = new()
    {
        ["-c"] = "conf", ["-d"] = "debug", ["-f"] = "foreground", ["-h"] = "help", ["-i"] = "id", ["-k"] = "keyring", ["-K"] = "keyfile",
        ["-m"] = "mon_host", ["-M"] = "monmap", ["-n"] = "name", ["-v"] = "version",
    };

    private static readonly string[] Switches =
        ["debug", "foreground", "help", "version", "mkfs", "show_config", "no_config_file", "no_mon_config"];

    private static readonly string[] Valued = ["conf", "id", "name", "cluster", "show_config_value", "extract_monmap", "inject_monmap"];

    private readonly Dictionary<string, string> _own = [];
    private readonly Dictionary<string, string> _options = [];
    private readonly Dictionary<string, string> _defaults = [];

    /// <param name="words">Of two that say the same the later one counts.</param>
    /// <exception cref="CommandLineException">A word is no option, or lacks its value.</exception>
    public DaemonArguments(IReadOnlyList<string> words)
    {
        for (var i = 0; i < words.Count; i++)
        {
            var parts = words[i].Split('=', 2);
            var name = Letters.GetValueOrDefault(parts[0])
                ?? (parts[0] is ['-', '-', _, ..] ? OptionName.Normalize(parts[0][2..]) : throw Mistake($"'{parts[0]}' is not an option"));
            var takesNext = parts.Length == 1 && !Switches.Contains(name) && i + 1 < words.Count
                && words[i + 1] is not ['-', < '0' or > '9', ..];
            Take(name, takesNext ? words[++i] : parts.ElementAtOrDefault(1));
        }

        if (Has("debug"))
        {
            (_own["foreground"], _options["log_to_stderr"], _options["log_file"]) = ("", "true", "");
        }
    }

    /// <summary>What is about the start itself, and no option: <c>mkfs</c>, <c>id</c> …</summary>
    public string? this[string word] => _own.GetValueOrDefault(word);

    public bool Has(string word) => _own.ContainsKey(word);

    /// <exception cref="CommandLineException">The name is not of this type.</exception>
    /// <exception cref="ClientException">The configuration cannot be read.</exception>
    public CephConfiguration Load(EntityType type, Func<string, string?> environment)
    {
        var name = new EntityName(type, this["id"] ?? "admin");
        if (this["name"] is { } text && (!EntityName.TryParse(text, out name) || name.Type != type))
        {
            throw Mistake($"'{text}' is not a daemon name such as {type.ToName()}.a");
        }

        // As in Ceph: NAME.conf is the configuration of the cluster NAME.
        var conf = this["conf"] ?? environment("CEPH_CONF");
        var source = new CephConfigurationSource
        {
            Name = name,
            Cluster = this["cluster"] ?? (Path.GetExtension(conf) == ".conf" && conf!.IndexOfAny(['$', ',']) < 0
                ? Path.GetFileNameWithoutExtension(conf)
                : CephConfigurationSource.DefaultCluster),
            Path = conf,
            Overrides = _options,
            Defaults = _defaults,
            Environment = variable => variable == "CEPH_ARGS" ? null : environment(variable), // It is among the words.
        };
        return Has("no_config_file") ? CephConfiguration.From(CephConfFile.Empty, source) : CephConfiguration.Load(source);
    }

    private static CommandLineException Mistake(string text) => new($"{text}; see --help", ExitCode.Failure);

    private void Take(string name, string? value)
    {
        if (Switches.Contains(name) || Valued.Contains(name))
        {
            _own.Remove(name == "id" ? "name" : name);
            _own[name] = value ?? (Switches.Contains(name) ? "" : throw Mistake($"--{name} needs a value"));
            return;
        }

        var isDefault = name.StartsWith(DefaultPrefix, StringComparison.Ordinal);
        name = isDefault ? name[DefaultPrefix.Length..] : name;
        if (value is null && name.StartsWith(NotPrefix, StringComparison.Ordinal))
        {
            (name, value) = (name[NotPrefix.Length..], "false");
        }

        var option = OptionCatalog.Bundled.Find(name);
        value ??= option is null or { Type: "bool" } ? "true" : throw Mistake($"--{name} needs a value");
        if (option is { Type: "bool" or "int" or "uint" or "float" or "size" or "secs" }
            && !ConfigValue.TryParse(option, value, out value, out var error))
        {
            throw Mistake($"--{name}: {error}");
        }

        (isDefault ? _defaults : _options)[name] = name == "keyring" && value.Length > 0 ? MgrVerb.Absolute(value) : value;
    }
}
