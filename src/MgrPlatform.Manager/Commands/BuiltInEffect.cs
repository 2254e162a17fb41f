using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Manager.Commands;

/// <summary>An action that a command requires in addition to its reply.</summary>
public closed record BuiltInEffect
{
    /// <summary>Send a message to an OSD, on each of its connections.</summary>
    public sealed record Send(int Osd, Message Message) : BuiltInEffect;

    /// <summary>Fetch a monitor's options and run the command again with them. If that fails, the first result is used.</summary>
    public sealed record FetchMonitorOptions(string Monitor) : BuiltInEffect;

    /// <summary>Send a command to the monitors, and reply with their return code, output and status text.</summary>
    /// <param name="Command">As JSON.</param>
    /// <param name="Output">The manager's own output, which goes before the monitors'.</param>
    /// <param name="IsSilent">Drops the status text of a success, which would describe a command that the caller has not sent.</param>
    public sealed record AskMonitors(string Command, ReadOnlyMemory<byte> Output = default, bool IsSilent = false) : BuiltInEffect;
}
