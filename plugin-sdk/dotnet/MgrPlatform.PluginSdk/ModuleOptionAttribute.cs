namespace MgrPlatform.PluginSdk;

/// <summary>
/// Makes a property an option of the module. The initializer is the default value, and the property is updated while the module runs. Its
/// type can be string, bool, int, long, uint, ulong, double, TimeSpan (in seconds), Guid or an enum.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class ModuleOptionAttribute : Attribute
{
    /// <summary>The option's name. The default is the property's name in snake_case.</summary>
    public string? Name { get; init; }

    /// <summary>An option type that has no C# equivalent, such as <c>size</c>, <c>addr</c> or <c>millisecs</c>.</summary>
    public string? Type { get; init; }

    /// <summary>The help text, in one sentence.</summary>
    public string Description { get; init; } = "";

    /// <summary>A longer help text.</summary>
    public string LongDescription { get; init; } = "";

    /// <summary>Smallest value of a number.</summary>
    public double Min { get; init; } = double.NaN;

    /// <summary>Largest value of a number.</summary>
    public double Max { get; init; } = double.NaN;

    /// <summary>The allowed values. An enum does not need them.</summary>
    public string[] Allowed { get; init; } = [];

    /// <summary>Ceph's tags.</summary>
    public string[] Tags { get; init; } = [];

    /// <summary>The names of related options.</summary>
    public string[] SeeAlso { get; init; } = [];

    /// <summary>If true, a value stored for this manager (<c>mgr/NAME/ID/OPTION</c>) overrides the common value.</summary>
    public bool Localized { get; init; }

    /// <summary>False: a change takes effect when the module is reloaded.</summary>
    public bool Runtime { get; init; } = true;

    /// <summary>Keeps the value out of <c>config dump</c>, logs and the console. Operators use <c>module secret set</c>.</summary>
    public bool Secret { get; init; }
}
