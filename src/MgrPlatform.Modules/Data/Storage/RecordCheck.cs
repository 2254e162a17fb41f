using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Storage;

/// <summary>Finds the records that cannot be read. It decodes a record only when that has changed. Not thread-safe.</summary>
internal sealed class RecordCheck(IEnumerable<RecordSet> sets)
{
    private const int MaxProblems = 100;

    private KeySnapshot _checked = KeySnapshot.Empty;
    private SortedDictionary<string, string> _problems = [];

    public IEnumerable<string> FindProblems(KeySnapshot keys)
    {
        if (keys != _checked)
        {
            _problems = Check(keys);
            _checked = keys;
        }

        return _problems.Values.Take(MaxProblems);
    }

    private SortedDictionary<string, string> Check(KeySnapshot keys)
    {
        SortedDictionary<string, string> problems = new(StringComparer.Ordinal);
        foreach (var set in sets.Where(set => _problems.Count > 0 || !keys.IsSameBelow(_checked, set.Prefix)))
        {
            foreach (var name in set.Names(keys))
            {
                var key = set.Prefix + name;
                var isKnownGood = _checked.GetValueOrDefault(key) == keys[key] && !_problems.ContainsKey(key);
                if (!isKnownGood && set.FindProblem(keys, name) is { } problem)
                {
                    problems[key] = ModuleText.OneLine($"Unreadable record: {problem}. {set.FallbackOf(name)}");
                }
            }
        }

        return problems;
    }
}
