using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Migration;

/// <summary>The obstacles that prevent a conversion, and the warnings for the operator.</summary>
public sealed class MigrationReport
{
    private const int NamesShown = 5;

    private readonly List<string> _obstacles = [];
    private readonly List<string> _warnings = [];

    public IReadOnlyList<string> Obstacles => _obstacles;

    public IReadOnlyList<string> Warnings => _warnings;

    public void RefuseIf(bool condition, string reason)
    {
        if (condition)
        {
            _obstacles.Add(reason);
        }
    }

    /// <summary>Adds one obstacle for all the names, if there are any.</summary>
    public void RefuseAny(IEnumerable<string> names, string reason) => AddAny(_obstacles, names, reason);

    public void Warn(string warning) => _warnings.Add(warning);

    /// <summary>Adds one warning for all the names, if there are any.</summary>
    public void WarnAny(IEnumerable<string> names, string warning) => AddAny(_warnings, names, warning);

    /// <exception cref="MonitorStoreException">There is an obstacle.</exception>
    internal void ThrowIfRefused()
    {
        if (_obstacles.Count > 0)
        {
            throw new MonitorStoreException($"the store cannot be converted:\n  {string.Join("\n  ", _obstacles)}");
        }
    }

    private static void AddAny(List<string> lines, IEnumerable<string> names, string text)
    {
        var distinct = names.Distinct().ToList();
        if (distinct.Count == 0)
        {
            return;
        }

        var shown = string.Join(", ", distinct.Take(NamesShown)).ReplaceLineEndings(" ");
        var printable = string.Concat(shown.Select(static letter => char.IsControl(letter) ? '?' : letter));
        var rest = distinct.Count > NamesShown ? $" and {distinct.Count - NamesShown} more" : "";
        lines.Add($"{text}: {printable}{rest}");
    }
}
