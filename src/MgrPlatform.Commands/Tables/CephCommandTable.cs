namespace MgrPlatform.Commands;

/// <summary>
/// The commands of Ceph's daemons and modules in all supported releases, from <c>Tables/ceph.tsv</c>. It has what their
/// descriptions lack, such as effects, and the signatures for a target that cannot be asked.
/// </summary>
public static class CephCommandTable
{
    /// <summary>The target of the commands that are built into the monitors and the manager.</summary>
    public const string Cluster = "cluster";

    /// <summary>The target of the commands of ceph-mgr's modules.</summary>
    public const string Module = "module";

    private static readonly Lazy<Dictionary<(string Target, string Prefix), CephCommandRow>> Rows = new(Read);

    /// <param name="target"><see cref="Cluster"/>, <see cref="Module"/>, or a daemon's type for a <c>tell</c> command.</param>
    public static CephCommandRow? Find(string target, string prefix) => Rows.Value.GetValueOrDefault((target, prefix));

    /// <summary>Finds a built-in command of the target, or a command of ceph-mgr's modules.</summary>
    public static CephCommandRow? Find(CommandTarget target, string prefix) =>
        target.IsDaemon ? Find(target.Type, prefix) : Find(Cluster, prefix) ?? Find(Module, prefix);

    public static IEnumerable<string> PrefixesOf(string target) =>
        Rows.Value.Keys.Where(key => key.Target == target).Select(static key => key.Prefix);

    private static Dictionary<(string, string), CephCommandRow> Read()
    {
        Dictionary<(string, string), CephCommandRow> rows = [];
        using var reader = new StreamReader(typeof(CephCommandTable).Assembly.GetManifestResourceStream("ceph.tsv")!);
        reader.ReadLine(); // Skip the header row.
        while (reader.ReadLine() is { } line)
        {
            if (line.Split('\t') is not [var targets, var prefix, var effect, var recording, var exceptions, var arguments])
            {
                throw new FormatException($"Tables/ceph.tsv: '{line}' does not have six cells");
            }

            foreach (var target in targets.Split(','))
            {
                rows.Add((target, prefix), new CephCommandRow(prefix, effect, recording, exceptions, arguments));
            }
        }

        return rows;
    }
}
