namespace MgrPlatform.PluginSdk;

/// <summary>Adds what the C# type of a command's argument cannot express.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class ArgumentAttribute : Attribute
{
    /// <summary>The argument's name. The default is the parameter's name in snake_case.</summary>
    public string? Name { get; init; }

    /// <summary>Ceph's type: <c>CephPoolname</c>, <c>CephOsdName</c>, <c>CephPgid</c> …</summary>
    public string? Type { get; init; }

    /// <summary>The inclusive minimum and maximum: <c>0|100</c>.</summary>
    public string? Range { get; init; }

    /// <summary>The allowed values: <c>on|off</c>.</summary>
    public string? Choices { get; init; }

    /// <summary>One sentence for the command's help, the console's form and the OpenAPI document.</summary>
    public string? Description { get; init; }

    /// <summary>A value as it is typed on a command line. The values of a list are separated by spaces.</summary>
    public string? Example { get; init; }

    /// <summary>Keeps the value out of logs, the audit log and the console.</summary>
    public bool Secret { get; init; }
}
