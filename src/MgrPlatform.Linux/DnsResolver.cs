namespace MgrPlatform.Linux;

/// <summary>DNS queries through the C library, which follows the host's search domains.</summary>
public static class DnsResolver
{
    private const int InternetClass = 1;

    /// <summary>The raw DNS reply; empty if the query fails. Blocks for as long as resolv.conf allows.</summary>
    public static ReadOnlySpan<byte> Search(string name, int recordType)
    {
        var reply = new byte[ushort.MaxValue];
        int length;
        try
        {
            length = Libc.SearchDns(name, InternetClass, recordType, reply, reply.Length);
        }
        catch (EntryPointNotFoundException)
        {
            length = Libc.SearchDnsWithLibresolv(name, InternetClass, recordType, reply, reply.Length);
        }

        return reply.AsSpan(0, Math.Clamp(length, 0, reply.Length));
    }
}
