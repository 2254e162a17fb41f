namespace MgrPlatform.Monitor.Store;

/// <summary>The store cannot be read or written, or its contents are invalid. The monitor must exit.</summary>
public sealed class MonitorStoreException : Exception
{
    public MonitorStoreException()
    {
    }

    public MonitorStoreException(string message)
        : base(message)
    {
    }

    public MonitorStoreException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
