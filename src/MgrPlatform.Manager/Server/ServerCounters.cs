namespace MgrPlatform.Manager.Server;

/// <summary>Counts what a server has received and handled since it was created. Thread-safe.</summary>
public sealed class ServerCounters
{
    private long _reports;
    private long _pgReports;
    private long _commands;
    private long _failedCommands;
    private long _commandTicks;

    /// <summary>Reports of daemons.</summary>
    public long Reports => Interlocked.Read(ref _reports);

    /// <summary>Reports of OSDs on their placement groups.</summary>
    public long PgReports => Interlocked.Read(ref _pgReports);

    /// <summary>The number of completed commands, including failed ones.</summary>
    public long Commands => Interlocked.Read(ref _commands);

    public long FailedCommands => Interlocked.Read(ref _failedCommands);

    /// <summary>The total time of all commands, from arrival to reply.</summary>
    public TimeSpan CommandTime => TimeSpan.FromTicks(Interlocked.Read(ref _commandTicks));

    internal void CountReport() => Interlocked.Increment(ref _reports);

    internal void CountPgReport() => Interlocked.Increment(ref _pgReports);

    internal void CountCommand(TimeSpan took, bool isSuccess)
    {
        Interlocked.Increment(ref _commands);
        Interlocked.Add(ref _commandTicks, took.Ticks);
        if (!isSuccess)
        {
            Interlocked.Increment(ref _failedCommands);
        }
    }
}
