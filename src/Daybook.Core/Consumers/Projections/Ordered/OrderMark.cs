using System.Globalization;

namespace Daybook.Projections;

/// <summary>What an ordered build stores before its position: <c>o</c>, a letter for its view, a sequence number, and a colon.</summary>
/// <param name="View">By command or by record.</param>
/// <param name="HasLeft">See <see cref="ProjectionStatus.HasLeftOrder"/>. Such a build continues by record.</param>
/// <param name="Seen">At least the number of every record that the build has passed; the default value if that is not known.</param>
internal sealed record OrderMark(ProjectionOrder View, bool HasLeft = false, SequenceNumber Seen = default)
{
    /// <summary>Splits a stored text. The mark may be missing, and a build without a batch has neither part.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is damaged.</exception>
    public static (OrderMark? Mark, TransactionPosition? Position) Parse(string text)
    {
        if (text is "" or StoredOrder.Start)
            return default;
        if (text.Split(':') is [['o', ('c' or 'r' or 'x') and var view, .. var seen], var position]
            && seen.Split('.') is [var high, var low] && int.TryParse(high, CultureInfo.InvariantCulture, out var era)
            && long.TryParse(low, CultureInfo.InvariantCulture, out var ticks))
        {
            var mark = new OrderMark(view == 'c' ? ProjectionOrder.ByCommand : ProjectionOrder.ByRecord, view == 'x', new(era, ticks));
            return (mark, TransactionPosition.Parse(position));
        }
        return (null, TransactionPosition.Parse(text));
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{(HasLeft ? StoredOrder.Left : View == ProjectionOrder.ByCommand ? "oc" : "or")}{Seen.Era}.{Seen.Ticks}:");
}
