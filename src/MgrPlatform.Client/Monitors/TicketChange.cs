namespace MgrPlatform.Client.Monitors;

/// <summary>What a monitor's auth reply has renewed.</summary>
public enum TicketChange
{
    None,
    Tickets,
    RotatingKeys,
}
