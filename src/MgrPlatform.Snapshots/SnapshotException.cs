namespace MgrPlatform.Snapshots;

/// <summary>A snapshot cannot be read or written. The message is one line for the user, and names the file and the cause.</summary>
public sealed class SnapshotException(string message, Exception? inner = null) : Exception(message, inner);
