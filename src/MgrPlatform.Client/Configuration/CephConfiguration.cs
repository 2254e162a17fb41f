using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Configuration;

/// <summary>
/// Reads the options of one entity from its command line, the environment and a ceph.conf into a <see cref="ConfigSnapshot"/>. Within the
/// file, the most specific section wins. Immutable.
/// </summary>
public sealed class CephConfiguration
{
    private readonly CephConfFile _file;
    private readonly CephConfigurationSource _source;
    private readonly Dictionary<string, string> _environment;

    private CephConfiguration(CephConfigurationSource source, CephConfFile file, Dictionary<string, string> environment)
    {
        Name = source.Name;
        Cluster = source.Cluster;
        _file = file;
        _source = source;
        _environment = environment;
        var texts = new Dictionary<string, string>(StringComparer.Ordinal);
        var sections = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var section in (string[])["global", Name.Type.ToName(), Name.ToString()])
        {
            foreach (var (option, text) in file.OptionsOf(section))
            {
                (texts[option], sections[option]) = (text, section);
            }
        }

        var commandLine = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (option, text) in source.Overrides)
        {
            commandLine[OptionName.Normalize(option)] = text;
        }

        Snapshot = new ConfigSnapshot(ClientKeys.All, Name, Cluster)
            .With(ConfigLevel.Default, source.Defaults)
            .With(ConfigLevel.File, texts, option => file.SourceOf(sections[option], option))
            .With(ConfigLevel.Environment, environment)
            .With(ConfigLevel.CommandLine, commandLine);
    }

    public EntityName Name { get; }

    public string Cluster { get; }

    public ConfigSnapshot Snapshot { get; }

    /// <summary>The path of the file that was read, or empty if there was none.</summary>
    public string Path => _file.Path;

    /// <summary>The content of that file when it was read. It may contain a key.</summary>
    public string FileText => _file.Text;

    /// <summary>Whether the file may be a pipe, which cannot be read twice.</summary>
    public bool IsDescriptor => Path.StartsWith("/dev/", StringComparison.Ordinal) || Path.StartsWith("/proc/", StringComparison.Ordinal);

    /// <summary>The cluster's fsid, or null if it is not configured.</summary>
    /// <exception cref="ClientException">The value is not a UUID. Ignoring it would disable the check for the right cluster.</exception>
    public Guid? Fsid
    {
        get
        {
            if (Snapshot.FindSet("fsid") is { } text)
            {
                return Guid.Parse(text);
            }

            var invalid = Snapshot.Problems.FirstOrDefault(static setting => setting is { Name: "fsid", Text.Length: > 0 });
            return invalid is null ? null : throw new ClientException(
                Errno.Invalid, $"{invalid.Source}: fsid = {invalid.Text} is not a UUID; use the value that `ceph fsid` prints");
        }
    }

    /// <exception cref="ClientException">A specified file does not exist, or the file is not a valid ceph.conf.</exception>
    public static CephConfiguration Load(CephConfigurationSource source)
    {
        var overrides = CephCommandLine.OptionsOfVariable(source.Environment(CephCommandLine.Variable));
        if (source.Environment("CEPH_KEYRING") is { Length: > 0 } keyring)
        {
            overrides.TryAdd("keyring", keyring);
        }

        return new CephConfiguration(source, CephConfSearch.Read(source), overrides);
    }

    /// <summary>Creates a configuration from a file that is already parsed, for tests and tools.</summary>
    public static CephConfiguration From(CephConfFile file, CephConfigurationSource source) => new(source, file, []);

    /// <summary>The same configuration with the file's current content. A pipe cannot be read twice, so it keeps its content.</summary>
    /// <exception cref="ClientException">The file is no longer a valid ceph.conf.</exception>
    internal CephConfiguration Reload() => File.Exists(Path) && !IsDescriptor
        ? new CephConfiguration(_source, CephConfSearch.Read(_source with { Path = Path }), _environment)
        : this;

    /// <summary>Returns an option's value or default with variables expanded, or null if it has neither.</summary>
    public string? Find(string option)
    {
        var name = OptionName.Normalize(option);

        // Ceph writes "no address" as a dash.
        return Snapshot.FindSet(name) ?? (Snapshot.Find(name) is { } byDefault and not ("" or "-") ? byDefault : null);
    }

    /// <summary>Expands the variables in a text, such as <c>$cluster</c> and <c>$id</c>.</summary>
    public string Expand(string text) => Snapshot.Expand(text);

    /// <summary>Whether the option was set explicitly, as opposed to having its default.</summary>
    public bool IsSet(string option) => Snapshot.FindSetting(OptionName.Normalize(option)) is { Level: not ConfigLevel.Default };

    public string Get(string option, string otherwise) => Find(option) is { Length: > 0 } value ? value : otherwise;

    /// <summary>
    /// Returns the <c>mon_addr</c> values of sections such as <c>[mon.a]</c>, which old configurations use instead of
    /// <c>mon_host</c>.
    /// </summary>
    internal IEnumerable<string> MonitorSections() =>
        _file.Sections.Where(static section => section.StartsWith("mon.", StringComparison.Ordinal))
            .Select(section => _file.Find(section, "mon_addr"))
            .OfType<string>();

    /// <summary>The existing files at the paths that this ceph.conf gives to the admin socket of a monitor of any name.</summary>
    internal IEnumerable<string> FindMonitorSockets()
    {
        var ids = _file.Sections.Where(static section => section.StartsWith("mon.", StringComparison.Ordinal))
            .Select(static section => section["mon.".Length..]);
        return Path.Length == 0 ? [] : ids.Append("*").SelectMany(FindMonitorSockets).Distinct();
    }

    private string[] FindMonitorSockets(string id)
    {
        var monitor = From(_file, new CephConfigurationSource { Name = new EntityName(EntityType.Monitor, id), Cluster = Cluster });
        try
        {
            var pattern = new FileInfo(monitor.Get("admin_socket", ""));
            return Directory.GetFiles(pattern.DirectoryName!, pattern.Name);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [];
        }
    }
}
