using System.Globalization;

namespace MgrPlatform.Configuration;

/// <summary>One option as it is set at one level. The text is parsed once, when the setting enters a snapshot.</summary>
/// <param name="Text">The value as it was written.</param>
/// <param name="Source">Where it was set, for messages, such as <c>/etc/ceph/ceph.conf, line 3</c>.</param>
public sealed record ConfigSetting(string Name, string Text, ConfigLevel Level, string Source)
{
    private const int MaxQuoteLength = 60;

    /// <summary>The value as Ceph prints it, with variables not yet expanded. For an unknown option, it is the original text.</summary>
    public string Value { get; private init; } = Text;

    /// <summary>Why the text is not a valid value, or null if it is valid.</summary>
    public string? Error { get; private init; }

    /// <summary>Reports an invalid setting with its source.</summary>
    public string Message =>
        $"{Source}: ignoring {Name} = '{(Text.Length > MaxQuoteLength ? Text[..MaxQuoteLength] + "..." : Text)}': {Error}";

    /// <summary><see cref="Value"/>, except that a float is not rounded to six decimals.</summary>
    internal string Exact { get; private init; } = Text;

    /// <param name="option">The option's declaration, or null if no release has it.</param>
    /// <param name="isDuration">The program reads the option as a duration, so it can use fractions and units that Ceph rejects.</param>
    internal ConfigSetting Parse(ConfigOption? option, bool isDuration)
    {
        var unparsed = new ConfigSetting(Name, Text, Level, Source);
        if (option is null)
        {
            return unparsed;
        }

        if (ConfigValue.TryParse(option, Text, out var value, out var error))
        {
            value = ImageFeatures.Normalize(Name, value);
            return unparsed with { Value = value, Exact = option.Type == "float" ? Text : value };
        }

        // Limits, choices and even types change between releases, and a daemon serves clusters of all of them.
        foreach (var other in OptionSchema.FindInEachRelease(Name))
        {
            if (ConfigValue.TryParse(other, Text, out _, out _))
            {
                return Parse(other, isDuration);
            }
        }

        // A monitor accepts its v2 and v1 addresses together in public_addr.
        if (option.Type == "addr" && ConfigValue.TryParse(option with { Type = "addrvec" }, Text, out _, out _))
        {
            return unparsed;
        }

        if (ReadLeniently(option, isDuration, ConfigValue.IsRangeError(error)) is { } number)
        {
            var exact = number.ToString(CultureInfo.InvariantCulture);
            return unparsed with { Value = ConfigValue.Normalize(option, exact), Exact = exact };
        }

        return unparsed with { Error = ConfigValue.Explain(option, error) };
    }

    private double? ReadLeniently(ConfigOption option, bool isDuration, bool isOutOfRange)
    {
        if (isDuration && !isOutOfRange && ConfigValue.TryParseDuration(Text, out var duration))
        {
            return duration.TotalSeconds;
        }

        // 'mgrp mon run -o' accepts any plain number, and the monitor limits it to what it can use.
        var takesAnyNumber = Level == ConfigLevel.Startup && option.Type is "int" or "uint" or "size" or "float";
        return takesAnyNumber && double.TryParse(Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && double.IsFinite(number) && number >= 0
            ? number
            : null;
    }
}
