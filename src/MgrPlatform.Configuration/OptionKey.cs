namespace MgrPlatform.Configuration;

/// <summary>When a program reads an option, which decides where it can be set.</summary>
public enum OptionUse
{
    /// <summary>A change at any level takes effect immediately.</summary>
    Runtime,

    /// <summary>Read once at startup, also from the monitors' configuration database.</summary>
    Startup,

    /// <summary>Read once at startup, before the configuration database is available.</summary>
    Local,

    /// <summary>Like <see cref="Local"/>, but used only when the first monitors create the cluster.</summary>
    ClusterCreation,
}

/// <summary>An option that affects a program.</summary>
public abstract class OptionKey(string name, OptionUse use)
{
    public string Name { get; } = name;

    public OptionUse Use { get; } = use;

    /// <summary>A default that replaces the one in the release's table, or null to use the table's.</summary>
    public string? DefaultOverride { get; internal init; }

    internal bool IsDuration { get; init; }
}

/// <summary>An option that affects a program, with the type in which the program reads it.</summary>
public sealed class OptionKey<T>(string name, OptionUse use, Func<string, T> read) : OptionKey(name, use)
{
    /// <summary>The value while the option is not set: the default of the earliest release that has it.</summary>
    public T Default => read(DefaultOverride ?? OptionSchema.FindInAnyRelease(Name)?.Default ?? "");

    /// <param name="value">A valid value in its normal form.</param>
    internal T Read(string value) => read(value);
}
