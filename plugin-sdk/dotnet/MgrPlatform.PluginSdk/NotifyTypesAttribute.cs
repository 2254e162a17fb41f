namespace MgrPlatform.PluginSdk;

/// <summary>Lists the notification types that the module's <c>NotifyAsync</c> receives.</summary>
/// <param name="types">Constants of <see cref="NotifyType"/>.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class NotifyTypesAttribute(params string[] types) : Attribute
{
    /// <summary>Constants of <see cref="NotifyType"/>.</summary>
    public IReadOnlyList<string> Types { get; } = types;
}
