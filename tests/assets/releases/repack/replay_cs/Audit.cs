using System.Text.Json;

public static class Audit
{
    public static string Describe(Ticket ticket) => JsonSerializer.Serialize(ticket);
}
