/// Common names of emoji that differ from those in Unicode. Each is written as name=emoji. A lookup
/// turns each `-` into `_` first, so `_1` here is the name `-1`.
enum EmojiAliases {
    static let pairs = """
        +1=👍 _1=👎 thumbsup=👍 thumbsdown=👎 100=💯 skin_tone_2=🏻 skin_tone_3=🏼
        skin_tone_4=🏽 skin_tone_5=🏾 skin_tone_6=🏿

        smile=😄 smiley=😃 simple_smile=🙂 grin=😁 laughing=😆 satisfied=😆 sweat_smile=😅
        joy=😂 rofl=🤣 wink=😉 blush=😊 innocent=😇 heart_eyes=😍 star_struck=🤩
        kissing_heart=😘 relaxed=☺️ yum=😋 stuck_out_tongue=😛
        stuck_out_tongue_winking_eye=😜 stuck_out_tongue_closed_eyes=😝 zany_face=🤪
        shushing_face=🤫 face_with_hand_over_mouth=🤭 face_with_raised_eyebrow=🤨
        no_mouth=😶 smirk=😏 roll_eyes=🙄 mask=😷 face_vomiting=🤮 hot_face=🥵 cold_face=🥶
        woozy_face=🥴 exploding_head=🤯 partying_face=🥳 sunglasses=😎 open_mouth=😮
        pleading_face=🥺 frowning=😦 cold_sweat=😰 disappointed_relieved=😥 cry=😢 sob=😭
        scream=😱 persevere=😣 sweat=😓 triumph=😤 rage=😡 smiling_imp=😈
        smiling_face_with_3_hearts=🥰 face_with_symbols_on_mouth=🤬 hankey=💩 poop=💩
        alien=👽 space_invader=👾 see_no_evil=🙈 hear_no_evil=🙉 speak_no_evil=🙊 smile_cat=😸
        smiley_cat=😺 joy_cat=😹 heart_eyes_cat=😻 scream_cat=🙀

        heart=❤️ hearts=♥️ heartbeat=💓 heartpulse=💗 cupid=💘 gift_heart=💝 kiss=💋 boom=💥
        dizzy=💫 sweat_drops=💦 zzz=💤 sleeping=😴

        wave=👋 hand=✋ spock_hand=🖖 v=✌️ crossed_fingers=🤞 the_horns=🤘 metal=🤘
        point_left=👈 point_right=👉 point_up=☝️ point_up_2=👆 point_down=👇 fist=✊
        facepunch=👊 punch=👊 clap=👏 raised_hands=🙌 pray=🙏 muscle=💪 nail_care=💅 lips=👄
        bow=🙇 bowing=🙇 facepalm=🤦 facepalming=🤦 shrugging=🤷 raising_hand=🙋 no_good=🙅
        gesturing_no=🙅 ok_woman=🙆 gesturing_ok=🙆 tipping_hand=💁 running=🏃 walking=🚶
        dancers=👯 santa=🎅 angel=👼 cop=👮 detective=🕵️ technologist=🧑‍💻
        male_technologist=👨‍💻 female_technologist=👩‍💻

        dog=🐶 dog2=🐕 cat=🐱 cat2=🐈 tiger=🐯 tiger2=🐅 horse=🐴 racehorse=🐎 cow=🐮 cow2=🐄
        pig=🐷 pig2=🐖 mouse=🐭 mouse2=🐁 rabbit=🐰 rabbit2=🐇 whale=🐳 whale2=🐋 camel=🐫 bee=🐝
        ladybug=🐞 feet=🐾 hatched_chick=🐥 shell=🐚 leaves=🍃

        apple=🍎 corn=🌽 pizza=🍕 fries=🍟 hotdog=🌭 ramen=🍜 rice=🍚 curry=🍛 bento=🍱
        fried_egg=🍳 icecream=🍦 cake=🍰 birthday=🎂 coffee=☕ tea=🍵 beer=🍺 beers=🍻
        champagne=🍾 cocktail=🍸 knife=🔪 knife_fork_plate=🍽️

        earth_africa=🌍 earth_americas=🌎 earth_asia=🌏 office=🏢 car=🚗 red_car=🚗 truck=🚚
        bike=🚲 boat=⛵ train=🚋 train2=🚆 rotating_light=🚨 traffic_light=🚥 sunny=☀️
        partly_sunny=⛅ rain_cloud=🌧️ lightning=🌩️ star=⭐ star2=🌟 stars=🌠 zap=⚡
        ocean=🌊

        tada=🎉 gift=🎁 medal=🎖️ soccer=⚽ basketball=🏀 football=🏈 tennis=🎾 golf=⛳ ski=🎿
        dart=🎯 8ball=🎱 art=🎨 tophat=🎩 mortar_board=🎓 shirt=👕 gem=💎 mute=🔇 sound=🔉
        loud_sound=🔊 loudspeaker=📢 mega=📣 no_bell=🔕 notes=🎶 headphones=🎧 iphone=📱
        phone=☎️ computer=💻 cd=💿 clapper=🎬 tv=📺 mag=🔍 mag_right=🔎 bulb=💡 book=📖
        moneybag=💰 dollar=💵 euro=💶 email=✉️ mailbox=📫 pencil=📝 pencil2=✏️ date=📅
        calendar=📆 scissors=✂️ unlock=🔓 thread=🧵 satellite=🛰️

        white_check_mark=✅ x=❌ o=⭕ question=❓ grey_question=❔ exclamation=❗
        grey_exclamation=❕ bangbang=‼️ interrobang=⁉️ recycle=♻️ tm=™️ infinity=♾️
        arrow_up=⬆️ arrow_down=⬇️ arrow_left=⬅️ arrow_right=➡️ arrow_forward=▶️
        arrow_backward=◀️ arrows_counterclockwise=🔄 repeat=🔁 fast_forward=⏩ rewind=⏪
        back=🔙 soon=🔜 top=🔝 ok=🆗 new=🆕 cool=🆒 free=🆓 sos=🆘 up=🆙 a=🅰️ b=🅱️ red_circle=🔴
        black_circle=⚫ white_circle=⚪ checkered_flag=🏁 rainbow_flag=🏳️‍🌈 hash=#️⃣
        zero=0️⃣ one=1️⃣ two=2️⃣ three=3️⃣ four=4️⃣ five=5️⃣ six=6️⃣ seven=7️⃣ eight=8️⃣
        nine=9️⃣ us=🇺🇸 gb=🇬🇧 uk=🇬🇧 de=🇩🇪 fr=🇫🇷 es=🇪🇸 it=🇮🇹 jp=🇯🇵 kr=🇰🇷 cn=🇨🇳 ru=🇷🇺
        """
}
