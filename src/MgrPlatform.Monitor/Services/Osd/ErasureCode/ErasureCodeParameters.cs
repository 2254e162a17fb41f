using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// A profile's parameters while a plugin reads them. The plugin's defaults are filled in and stored with the rest, as Ceph's plugins do: an
/// OSD of another release must not choose different ones.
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

    /// <summary>Null for what is not there, or empty.</summary>
    public string? Find(string name) => _values.TryGetValue(name, out var value) && value.Length > 0 ? value : null;

    /// <summary>The value, or the plugin's own where there is none or an empty one.</summary>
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

    /// <summary>The technique: one that is given but empty is none, as in Ceph.</summary>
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

    /// <summary>How many data and coding chunks there shall be.</summary>
    public (int Data, int Coding) Counts(int data, int coding)
    {
        var (k, m) = (Number("k", data), Number("m", coding));
        return k < 2 ? throw Refused($"k={k} must be >= 2") : m < 1 ? throw Refused($"m={m} must be at least 1") : (k, m);
    }

    /// <summary>Only <c>lrc</c> knows what to do with a mapping; Ceph 16.2 refuses it for the other plugins.</summary>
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
