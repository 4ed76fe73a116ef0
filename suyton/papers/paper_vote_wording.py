"""What printed minutes say of a vote that was held on paper and entered afterwards."""

from datetime import datetime

from suyton.domain.ballot.paper_count import PaperCount, PaperCounts, list_confirmed_counts
from suyton.papers.formatting import format_official_time, format_two_digits


def is_typed_afterwards(at: datetime, counts: PaperCounts) -> bool:
    """Return whether an act was recorded after a vote on paper, so that its time is only that of the typing."""
    return any(count.held_at <= at for count in list_confirmed_counts(counts))


def describe_paper_count(count: PaperCount) -> str:
    """Say how the vote was held, with how many papers, and who entered and confirmed it.

    The count's ``present``, ``ballot_papers``, ``spoilt_papers`` and ``written_opinions`` are numbers.
    """
    vote_time = format_official_time(count.held_at)
    opinion_count = format_two_digits(count.written_opinions)
    if count.written_opinions and not count.present:
        vote_text = (
            f"Không tổ chức họp; lấy ý kiến bằng văn bản, tổng hợp lúc {vote_time}: nhận được {opinion_count} ý kiến"
        )
    else:
        vote_text = f"Bỏ phiếu trên giấy lúc {vote_time}: {format_two_digits(count.ballot_papers)} phiếu hợp lệ"
        if count.spoilt_papers:
            vote_text += (
                f"; {format_two_digits(count.spoilt_papers)} phiếu không hợp lệ, chỉ tính vào số người bỏ phiếu"
            )
        if count.written_opinions:
            vote_text += f"; {opinion_count} ý kiến bằng văn bản của thành viên vắng mặt"

    return (
        f"{vote_text}. Số liệu được nhập sau theo biên bản giấy "
        f"(người nhập: {count.entered_by_name}; người xác nhận: {count.confirmed_by_name}). "
        "Bản in này không thay thế biên bản giấy đã ký."
    )
