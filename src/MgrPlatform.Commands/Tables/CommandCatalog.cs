namespace MgrPlatform.Commands;

/// <summary>
/// A daemon's built-in commands: a file in <c>Tables/</c> with one row per command. The daemon's code only maps commands to handlers. The
/// project's README describes the columns.
/// </summary>
public sealed class CommandCatalog
{
    private readonly string _name;
    private readonly Lazy<OrderedDictionary<string, CommandDeclaration>> _rows;
    private readonly Lazy<CommandTable> _table;

    private CommandCatalog(string name)
    {
        _name = name;
        _rows = new(Read);
        _table = new(() => new CommandTable(
            Declarations.Select(declaration => new CommandEntry(Owner, declaration, CommandSignature.Parse(declaration.Signature)))));
    }

    public static CommandCatalog Monitor { get; } = new("monitor");

    /// <summary>The commands of <c>ceph tell mon.a</c> and of a monitor's admin socket.</summary>
    public static CommandCatalog MonitorTell { get; } = new("monitor-tell");

    /// <summary>The commands that a manager handles without any module.</summary>
    public static CommandCatalog Manager { get; } = new("manager");

    /// <summary>The commands of <c>ceph tell mgr.x</c> and of a manager's admin socket.</summary>
    public static CommandCatalog ManagerTell { get; } = new("manager-tell");

    public static CommandCatalog ModuleHost { get; } = new("module-host");

    /// <summary>The commands of every admin socket.</summary>
    public static CommandCatalog Socket { get; } = new("socket");

    /// <summary>The owner name of these commands in a <see cref="CommandTable"/>. No module can have this name.</summary>
    public string Owner => $"<{_name}>";

    /// <summary>
    /// The commands in the file's order. The order matters, because Ceph's CLI lists the first ten of equally close matches.
    /// </summary>
    public IReadOnlyList<CommandDeclaration> Declarations => _rows.Value.Values;

    public CommandTable Table => _table.Value;

    /// <exception cref="KeyNotFoundException">The file has no such row.</exception>
    public CommandDeclaration this[string prefix] =>
        _rows.Value.GetValueOrDefault(prefix) ?? throw new KeyNotFoundException($"'{prefix}' needs a row in Tables/{_name}.tsv");

    private OrderedDictionary<string, CommandDeclaration> Read()
    {
        var rows = new OrderedDictionary<string, CommandDeclaration>(StringComparer.Ordinal);
        using var reader = new StreamReader(typeof(CommandCatalog).Assembly.GetManifestResourceStream($"{_name}.tsv")!);
        reader.ReadLine(); // Skip the header row.
        while (reader.ReadLine() is { } line)
        {
            if (line.Split('\t') is not [var words, var service, var permission, var marks, var arguments, var help])
            {
                throw new FormatException($"Tables/{_name}.tsv: '{line}' does not have six cells");
            }

            var row = new CommandDeclaration($"{words} {Cell(arguments)}".TrimEnd(), Cell(help), permission) { Service = service };
            rows.Add(words, Cell(marks).Split(',', StringSplitOptions.RemoveEmptyEntries).Aggregate(row, Marked));
        }

        AddArgumentHelp(rows);
        return rows;
    }

    private void AddArgumentHelp(OrderedDictionary<string, CommandDeclaration> rows)
    {
        var file = $"{_name}-arguments.tsv";
        using var reader = new StreamReader(typeof(CommandCatalog).Assembly.GetManifestResourceStream(file) ?? Stream.Null);
        reader.ReadLine(); // Skip the header row.
        while (reader.ReadLine() is { } line)
        {
            if (line.Split('\t') is not [var commands, var argument, var help])
            {
                throw new FormatException($"Tables/{file}: '{line}' does not have three cells");
            }

            foreach (var words in commands.Split(','))
            {
                rows[words] = rows[words] with { ArgumentHelp = rows[words].ArgumentHelp.Add(new ArgumentHelp(argument, help, "")) };
            }
        }
    }

    private static string Cell(string text) => text == "-" ? "" : text;

    private static CommandDeclaration Marked(CommandDeclaration row, string mark) =>
        Enum.TryParse<CommandTraits>(mark, ignoreCase: true, out var trait)
            ? row with { Traits = row.Traits | trait }
            : row with { Flags = row.Flags | Enum.Parse<CommandFlags>(mark, ignoreCase: true) };
}
