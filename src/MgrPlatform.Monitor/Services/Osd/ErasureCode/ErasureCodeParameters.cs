using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// A profile's parameters while a plugin reads them. As in Ceph, the plugin's defaults are filled in and stored with the profile,
/// so that an OSD of another release cannot choose different defaults.
/// </summary>
internal sealed class ErasureCodeParameters
{
    private readonly SortedDictionary<string, string> _values = new(Utf8Order.Instance);

    public ErasureCodeParameters(IEnumerable<KeyValuePair<string, string>> given)
    {
        foreach (var (name, value) in given)
        {
            _values[name] = value;
        }
    }

    public IReadOnlyDictionary<string, string> Values => _values;

    public bool Has(string name) => _values.ContainsKey(name);

    /// <summary>Returns a parameter's value, or null if it is missing or empty.</summary>
    public string? Find(string name) => _values.TryGetValue(name, out var value) && value.Length > 0 ? value : null;

    /// <summary>Returns a parameter's value. If it is missing or empty, the fallback is stored and returned.</summary>
    public string Text(string name, string fallback)
    {
        if (Find(name) is { } value)
        {
            return value;
        }

        _values[name] = fallback;
        return fallback;
    }

    /// <inheritdoc cref="Text"/>
    public int Number(string name, int fallback) => ToNumber(name, Text(name, fallback.ToString(CultureInfo.InvariantCulture)));

    /// <summary>
    /// Returns the technique, which must be a known one. As in Ceph, the fallback replaces a missing value but not an empty one.
    /// </summary>
    public string Technique(string fallback, params ReadOnlySpan<string> known)
    {
        if (!_values.TryGetValue("technique", out var technique))
        {
            _values["technique"] = technique = fallback;
        }

        return known.Contains(technique)
            ? technique
            : throw new CommandException(Errno.NotFound, $"unknown technique={technique}; choose one of {string.Join(", ", known)}");
    }

    /// <summary>Returns k and m, the numbers of data and coding chunks. The arguments are the plugin's defaults.</summary>
    public (int Data, int Coding) Counts(int data, int coding)
    {
        var k = Number("k", data);
        var m = Number("m", coding);
        if (k < 2)
        {
            throw Refused($"k={k} must be >= 2");
        }

        if (m < 1)
        {
            throw Refused($"m={m} must be at least 1");
        }

        return (k, m);
    }

    /// <summary>
    /// Rejects the parameter <c>mapping</c>. Only <c>lrc</c> supports it, and Ceph 16.2 rejects it for the other plugins.
    /// </summary>
    public void RefuseMapping()
    {
        if (Find("mapping") is { } mapping)
        {
            throw Refused($"mapping={mapping} is for plugin=lrc only; leave it out");
        }
    }

    public void Remove(string name) => _values.Remove(name);

    public static int ToNumber(string name, string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Refused($"{name}={text} must be a whole number");

    public static CommandException Refused(string why) => new(Errno.Invalid, why);
}
