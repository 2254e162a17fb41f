namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>The bodies that travel next to the parameters and the result of <c>route</c>.</summary>
internal sealed class RouteBodies(MessageBody request)
{
    public MessageBody Request => request;

    /// <summary>Null if the result has tables or findings, from which the host renders the body.</summary>
    public MessageBody? Response { get; set; }
}
