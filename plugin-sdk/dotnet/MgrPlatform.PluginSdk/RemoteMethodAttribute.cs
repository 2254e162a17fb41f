namespace MgrPlatform.PluginSdk;

/// <summary>Lets other modules call this method through the host (<c>remote</c>); its parameters and result travel as JSON.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RemoteMethodAttribute : Attribute
{
    /// <summary>The name for callers. The default is the method's name in snake_case, without <c>Async</c>.</summary>
    public string? Name { get; init; }

    /// <summary>The method changes nothing, so a module in observe mode may call it. The manager trusts this.</summary>
    public bool ReadOnly { get; init; }
}
