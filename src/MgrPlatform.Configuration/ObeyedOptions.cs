namespace MgrPlatform.Configuration;

/// <summary>The options that affect one program. Immutable.</summary>
public sealed class ObeyedOptions
{
    private readonly Dictionary<string, OptionKey> _keys = new(StringComparer.Ordinal);
    private readonly Func<string, bool> _isExpected;

    /// <param name="isExpected">Whether an operator would expect an option to affect this program, because it affects Ceph's.</param>
    internal ObeyedOptions(string program, Func<string, bool> isExpected, params ReadOnlySpan<KeyList> lists)
    {
        (Program, _isExpected) = (program, isExpected);
        foreach (var list in lists)
        {
            list.Keys.ForEach(key => _keys.Add(key.Name, key));
        }
    }

    /// <summary>The program's name for messages, such as <c>the mgrp monitor</c>.</summary>
    public string Program { get; }

    public IReadOnlyCollection<OptionKey> Keys => _keys.Values;

    /// <summary>Replaces the general explanation for some options that have no effect.</summary>
    internal Func<string, string?> FindReason { get; init; } = static _ => null;

    public OptionKey? Find(string name) => _keys.GetValueOrDefault(name);

    internal bool IsExpected(string name) => _keys.ContainsKey(name) || _isExpected(name);

    internal static bool HasPrefix(string name, params ReadOnlySpan<string> prefixes)
    {
        foreach (var prefix in prefixes)
        {
            if (name.StartsWith(prefix, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
