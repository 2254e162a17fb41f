namespace MgrPlatform.DevCluster.Daemons;

/// <summary>The client operations on a pool per second.</summary>
internal readonly record struct ClientRate(double Reads, double ReadKb, double Writes, double WriteKb);
