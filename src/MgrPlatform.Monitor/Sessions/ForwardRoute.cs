namespace MgrPlatform.Monitor.Sessions;

/// <summary>The return route for the reply to a forwarded request.</summary>
/// <param name="Address">The address of the monitor that forwarded the request.</param>
/// <param name="ForwardId">That monitor's ID for the request.</param>
public sealed record ForwardRoute(string Address, ulong ForwardId);
