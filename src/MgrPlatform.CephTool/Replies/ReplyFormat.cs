using System.Text;
using System.Text.Json;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Replies;

/// <summary>The parsed value of <c>-f</c>: the format to request from the cluster, and how to convert the reply locally.</summary>
/// <param name="Requested">The <c>format</c> to send with the command; null for the command's default.</param>
/// <param name="Rendering">How the reply is converted before it is printed.</param>
/// <param name="Template">The template text for <see cref="ReplyRendering.Template"/>.</param>
public sealed record ReplyFormat(string? Requested, ReplyRendering Rendering, string Template = "")
{
    private const string TemplatePrefix = "template=";
    private const string ScribanPrefix = "scriban=";

    /// <summary>Ceph's CLI prints an empty line with JSON.</summary>
    internal bool HasEmptyLine => Rendering == ReplyRendering.AsIs && Requested is "json" or "json-pretty";

    /// <summary>Renders <see cref="Template"/>.</summary>
    private TemplateRenderer? Templates { get; init; }

    /// <param name="text">The value of <c>-f</c>: <c>json</c>, <c>yaml</c>, <c>template={{status}}</c>, <c>template=@file</c>.</param>
    /// <param name="templates">Renders Handlebars templates; null if the command line cannot contain one.</param>
    /// <exception cref="CommandLineException">No such format, or the template's file cannot be read.</exception>
    public static ReplyFormat Parse(string? text, TemplateRenderer? templates)
    {
        if (text is not null && text.StartsWith(TemplatePrefix, StringComparison.Ordinal))
        {
            return new ReplyFormat("json", ReplyRendering.Template, ReadTemplate(text[TemplatePrefix.Length..]))
            {
                Templates = templates
            };
        }

        return text switch
        {
            not null when text.StartsWith(ScribanPrefix, StringComparison.Ordinal) =>
                new ReplyFormat("json", ReplyRendering.Template, ReadTemplate(text[ScribanPrefix.Length..])) { Templates = Scriban },
            null => new ReplyFormat(null, ReplyRendering.AsIs),
            "plain" or "json" or "json-pretty" or "xml" or "xml-pretty" => new ReplyFormat(text, ReplyRendering.AsIs),
            "yaml" => new ReplyFormat("json", ReplyRendering.Yaml),
            _ => throw new CommandLineException(
                $"ceph: unknown format '{text}'; use json, json-pretty, yaml, plain, scriban='{{{{ key }}}}' or template='{{{{key}}}}'"),
        };
    }

    /// <summary>Converts a reply's output to the bytes that are printed.</summary>
    /// <param name="note">A line for stderr, or empty.</param>
    /// <exception cref="CommandLineException">The template is invalid or fails to render.</exception>
    internal ReadOnlyMemory<byte> Render(ReadOnlyMemory<byte> output, out string note)
    {
        note = "";
        if (Rendering == ReplyRendering.AsIs || output.IsEmpty)
        {
            return output;
        }

        try
        {
            using var reply = JsonDocument.Parse(output);
            return Encoding.UTF8.GetBytes(
                Rendering == ReplyRendering.Yaml ? YamlReply.Render(reply.RootElement) : Templates!(Template, reply.RootElement));
        }
        catch (JsonException)
        {
            note = "mgrp: this command did not return JSON; printing its output unchanged";
            return output;
        }
    }

    private static string Scriban(string template, JsonElement reply)
    {
        try
        {
            return ScribanTemplate.RenderAsync(template, reply, TimeSpan.FromSeconds(30), 2L << 30).GetAwaiter().GetResult();
        }
        catch (CommandException error)
        {
            throw new CommandLineException($"ceph: {error.Message}");
        }
    }

    private static string ReadTemplate(string text)
    {
        if (!text.StartsWith('@'))
        {
            return text;
        }

        try
        {
            return File.ReadAllText(text[1..]);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandLineException($"ceph: cannot read the template: {error.Message}");
        }
    }
}
