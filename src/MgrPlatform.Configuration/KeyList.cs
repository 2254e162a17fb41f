using System.Globalization;
using System.Numerics;

namespace MgrPlatform.Configuration;

/// <summary>
/// Creates typed option keys and collects them, so that every key in use is also listed as supported. Every number is clamped to a
/// range, because no value of an option may crash a daemon.
/// </summary>
internal sealed class KeyList(OptionUse use)
{
    // About 95 years. It can still be added to a date.
    private const double MaxSeconds = 3e9;

    public List<OptionKey> Keys { get; } = [];

    public OptionKey<bool> Flag(string name) => Add(name, static text => ConfigValue.ParseBoolean(text) == true);

    public OptionKey<string> Text(string name, string? defaultOverride = null) => Add(name, static text => text, defaultOverride);

    public OptionKey<double> Real(string name, double min = 0, double max = double.MaxValue) =>
        Add(name, text => Math.Clamp(Number(text), min, max));

    public OptionKey<T> Whole<T>(string name, double min = 0, double max = double.MaxValue)
        where T : IBinaryInteger<T> => Add(name, text => T.CreateSaturating(Math.Clamp(Number(text), min, max)));

    public OptionKey<TimeSpan> Seconds(string name, double min = 0, double max = MaxSeconds, string? defaultOverride = null) =>
        Add(name, text => TimeSpan.FromSeconds(Math.Clamp(Number(text), min, max)), defaultOverride, isDuration: true);

    public OptionKey<T> Add<T>(string name, Func<string, T> read, string? defaultOverride = null, bool isDuration = false)
    {
        var key = new OptionKey<T>(name, use, read) { DefaultOverride = defaultOverride, IsDuration = isDuration };
        Keys.Add(key);
        return key;
    }

    /// <summary>
    /// Lists options that are read by name instead of through a typed key, because they belong to a family or have their own
    /// syntax.
    /// </summary>
    public KeyList Named(params ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            Text(name);
        }

        return this;
    }

    private static double Number(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && !double.IsNaN(number) ? number : 0;
}
