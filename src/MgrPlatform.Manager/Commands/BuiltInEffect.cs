using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Manager.Commands;

/// <summary>What has to be done for a command besides answering it.</summary>
public abstract record BuiltInEffect
{
    private BuiltInEffect()
    {
    }

    /// <summary>Send a message to an OSD, on each of its connections.</summary>
    public sealed record Send(int Osd, Message Message) : BuiltInEffect;

    /// <summary>Fetch a monitor's options and run the command again with them. If that fails, the first result is used.</summary>
    public sealed record FetchMonitorOptions(string Monitor) : BuiltInEffect;

    /// <summary>Ask the monitors; their code and both texts are the command's answer.</summary>
    /// <param name="Command">As JSON.</param>
    /// <param name="Output">The manager's own output, which goes before the monitors'.</param>
    public sealed record AskMonitors(string Command, ReadOnlyMemory<byte> Output = default) : BuiltInEffect;
}
